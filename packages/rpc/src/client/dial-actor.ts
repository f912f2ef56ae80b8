import { type Address, address, isSynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import type { TrackedAskOptions } from '@synod/runtime/internal/wire';
import { describeError } from '@synod/statechart/internal';
import { spawnGateway } from '../links/gateway.ts';
import {
  checkFrame,
  type RefusedFrame,
  type RpcWelcome,
  randomName,
  TO_CLIENT_SCHEMAS,
  type TracedMessage,
} from '../wire.ts';
import { type DialContext, type Dialer, expectWelcome, helloRetryTimeouts, serverUnreachableError } from './dial.ts';

/** A server on a node that `system` reaches. */
export interface NodeTarget {
  readonly system: System;
  readonly node: string;
}

const STOPPED = { code: 'SYSTEM_STOPPED', message: 'The system of this client has stopped; connect with another one.' };

export const dialActor =
  ({ system, node }: NodeTarget): Dialer =>
  async (dialling) => {
    const { hello, end, lost } = dialling;
    const server = address(hello.interface, node);
    const welcome = expectWelcome(await greet(system, server, dialling));
    const gateway = await spawnGateway(
      system,
      `${hello.interface}-${randomName(6)}`,
      TO_CLIENT_SCHEMAS,
      (frame, link) => {
        if (frame.from === server) end.receive(frame as TracedMessage, link);
      },
    );
    void system.closed.then(() => lost(STOPPED));
    return { link: gateway.linkTo(server), welcome, close: gateway.stop };
  };

async function greet(
  system: System,
  server: Address,
  { hello, connectMs }: DialContext,
): Promise<RpcWelcome | RefusedFrame> {
  for (const timeoutMs of helloRetryTimeouts(connectMs)) {
    try {
      const options: TrackedAskOptions = { timeoutMs, isLossy: true };
      return checkFrame(TO_CLIENT_SCHEMAS, await system.ask(server, hello, options)) as RpcWelcome | RefusedFrame;
    } catch (error) {
      if (!isSynodError(error, 'ASK_TIMEOUT') && !isSynodError(error, 'MESSAGE_UNDELIVERED'))
        throw serverUnreachableError(server, isSynodError(error) ? error.code : describeError(error));
    }
  }
  throw serverUnreachableError(server, 'no answer');
}
