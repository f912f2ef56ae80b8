// The preload of kv-operations.md, with an exporter that writes each span to standard output.
import { BatchSpanProcessor, NodeTracerProvider } from '@opentelemetry/sdk-trace-node';

const exporter = {
  export(spans, done) {
    for (const span of spans)
      process.stdout.write(`${span.spanContext().traceId} ${span.name} ${span.attributes['synod.node']}\n`);
    done({ code: 0 });
  },
  shutdown: async () => {},
};

const provider = new NodeTracerProvider({ spanProcessors: [new BatchSpanProcessor(exporter)] });
provider.register();
process.once('beforeExit', () => provider.shutdown());
