import { checkOptions, type Places } from '@synod/statechart/internal';

/** The options that are easily given to another part of a node. */
const ELSEWHERE: Places = {
  createSystem: 'node storage transport membership rules',
  'createWebSocketTransport on Node': 'listen peers trust trustedNetwork tokens tls allowedOrigins',
  'trust of createWebSocketTransport': 'clusterKey',
  createKvServer: 'users',
  'replicate, coordinate, createKvNode or replicatedStore': 'join',
};

/** `checkOptions` for a part of a node or a server. Its error names the part to which a misplaced option belongs. */
export const checkNodeOptions: typeof checkOptions = (owner, options, names, handling) =>
  checkOptions(owner, options, names, { ...handling, elsewhere: { ...ELSEWHERE, ...handling?.elsewhere } });
