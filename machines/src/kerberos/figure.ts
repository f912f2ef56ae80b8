import type { Figure } from '../_shared/figure.ts';

/** The login of a client. */
export const clientFigure: Figure = {
  meanings: { loggedOut: 'idle', asExchange: 'waiting', loggedIn: 'good' },
  arrows: {
    'loggedOut > asExchange': 'logs in',
    'asExchange > loggedIn': 'gets its first ticket',
    'asExchange > loggedOut': 'is refused, or gives up',
    'loggedIn > loggedOut': 'logs out',
  },
};

/** The AS exchange of RFC 4120, §3.1. */
export const authenticationFigure: Figure = {
  meanings: { listening: 'idle', verifying: 'active' },
  arrows: {
    'listening > verifying': 'gets a login',
    'verifying > listening': 'issues a ticket, or refuses',
  },
};

/** The TGS exchange, §3.3. */
export const grantingFigure: Figure = {
  meanings: { listening: 'idle', verifying: 'active', granting: 'active', renewing: 'active' },
  arrows: {
    'listening > verifying': 'gets a request',
    'verifying > listening': 'refuses',
    'verifying > granting': 'ticket is valid',
    'granting > listening': 'issues a ticket, or refuses',
  },
};

/** The exchange between client and service, §3.2. */
export const serviceFigure: Figure = {
  meanings: { listening: 'idle', verifying: 'active' },
  arrows: {
    'listening > verifying': 'gets a ticket',
    'verifying > listening': 'accepts or refuses it',
  },
};
