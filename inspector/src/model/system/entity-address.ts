/** The entity type in the address of an entity or its child: `order` for `order/17@a` or `order#HASH@a`. */
export const entityTypeOfAddress = (address: string): string | undefined => /^([\w-]+)[/#]/.exec(address)?.[1];
