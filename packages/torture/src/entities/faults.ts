import { setTimeout } from 'node:timers/promises';
import { BASIC_FAULTS, type FaultKind } from '../faults.ts';
import type { InstanceFleet } from './fleet.ts';
import { ACCOUNT_OPTIONS, STATEMENT_TIMEOUT_MS } from './messages.ts';

type FleetFaults = Readonly<Record<string, FaultKind<InstanceFleet>>>;

/** The faults for both stores. */
export const ENTITY_FAULTS: FleetFaults = {
  ...BASIC_FAULTS,
  pause: {
    about: 'pauses nodes with SIGSTOP for longer than their lease',
    draw(draw, nodes) {
      const paused = draw.some(nodes, 1, draw.one([1, 1, nodes.length]));
      return {
        what: `pause ${paused.join(', ')} beyond the lease`,
        begin: (to) => to.pause(paused).then(() => setTimeout(ACCOUNT_OPTIONS.leaseMs)),
        end: (to) => to.resume(),
      };
    },
  },
  'kill-all': {
    about: 'kills all nodes at once, and restarts them',
    draw: () => ({ what: 'kill all nodes', begin: (to) => to.kill(), end: (to) => to.restart() }),
  },
  restart: {
    about: 'shuts a node down gracefully, and restarts it',
    draw(draw, nodes) {
      const node = draw.one(nodes);
      return { what: `restart ${node}`, begin: (to) => to.replace(node) };
    },
  },
  deploy: {
    about: 'restarts the nodes one by one with a new machine version, which needs a migration',
    draw(draw, nodes) {
      const order = draw.shuffled(nodes);
      return { what: `deploy a new version to ${order.join(', ')}`, begin: (to) => to.deploy(order) };
    },
  },
};

/** The additional faults for PostgreSQL. */
export const DATABASE_FAULTS: FleetFaults = {
  'db-cut': {
    about: 'resets or stalls the connections from some nodes to the database',
    draw(draw, nodes) {
      const slots = draw.some(nodes, 1, draw.one([1, nodes.length]));
      const cut = draw.one(['reset', 'stall'] as const);
      return {
        what: `${cut} the database connections of ${slots.join(', ')}`,
        begin: async (to) => to.database?.cut(slots, cut),
        end: async (to) => to.database?.cut([]),
      };
    },
  },
  'db-crash': {
    about: 'stops the database without a checkpoint, and restarts it',
    draw: () => ({
      what: 'crash the database',
      begin: async (to) => to.database?.crash(),
      end: async (to) => to.database?.recover(),
    }),
  },
  'db-failover': {
    about: 'isolates the standby, kills the primary, promotes the standby, and builds a new one',
    draw: () => ({
      what: 'cut the standby off before a failover',
      begin: async (to) => to.database?.cutStandby(2 * STATEMENT_TIMEOUT_MS),
      end: async (to) => to.database?.failOver(),
    }),
  },
};
