/** The release of Synod that this node runs. It tells its peers in each hello. */
export const RELEASE = '0.10.0';
