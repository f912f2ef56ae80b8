// Released names of `synod/replicated/request-handler` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  askRequestHandler,
  /** @deprecated Internal. */
  requestHandlerProtocol,
  /** @deprecated Internal. */
  startRequestHandler,
} from './request-handler.ts';
