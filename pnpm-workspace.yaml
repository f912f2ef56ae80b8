packages:
  - packages/*
  - machines
  - runtime
  - inspector

# Tests import any package by its name. Source files may import only the dependencies in their package.json.
publicHoistPattern:
  - "@synod/*"

# Prebuilt binaries come as optional packages; no dependency's install script runs.
allowBuilds:
  "@swc/core": false
  esbuild: false
  lmdb: false
  msgpackr-extract: false
  protobufjs: false

catalog:
  "@biomejs/biome": 2.6.13
  "@dbos-inc/dbos-sdk": ~5.3.0
  "@grpc/grpc-js": ^1.14.7
  "@grpc/proto-loader": ^0.8.1
  "@hono/node-server": ^2.2.0
  "@mermaid-js/tiny": ^12.4.0
  "@microsoft/api-extractor": ^7.61.4
  "@standard-schema/spec": ^1.1.0
  "@statelyai/inspect": 0.7.3
  "@nats-io/jetstream": ^3.5.0
  "@nats-io/transport-node": ^3.5.0
  "@noble/ciphers": ^2.4.0
  "@noble/hashes": ^2.5.1
  # A copy of the API ignores an SDK that an older copy registered, and SDK 2.12 requires a version below 1.10.
  "@opentelemetry/api": ~1.9.0
  "@opentelemetry/exporter-trace-otlp-http": ~0.223.3
  "@opentelemetry/sdk-trace-node": ^2.12.2
  "@peculiar/x509": ^3.2.0
  "@playwright/test": 1.66.1
  "@preact/signals": ^2.12.0
  "@seriousme/openapi-schema-validator": ^2.12.0
  "@sveltejs/vite-plugin-svelte": ^7.5.0
  "@swc/core": ^1.16.32
  # The client requires exactly its own version of the server.
  "@trpc/client": 11.37.2
  "@trpc/server": 11.37.2
  "@types/cli-progress": ^3.11.6
  "@types/d3-selection": ^3.0.11
  "@types/d3-zoom": ^3.0.8
  "@types/express": ^5.0.0
  "@types/hashring": ^3.2.5
  "@types/node": ^26.6.13
  "@types/pg": ^8.15.0
  "@types/react": ^19.3.5
  "@types/react-dom": ^19.3.0
  "@types/ws": ^8.18.2
  "@valibot/to-json-schema": ^1.8.1
  "@vitejs/plugin-react": ^6.0.0
  "@vitejs/plugin-vue": ^6.1.2
  "@xstate/graph": 3.0.4
  "@xstate/inspect": 0.8.0
  "@xstate/react": ^6.1.0
  "@xstate/svelte": ^5.0.0
  "@xstate/vue": ^5.0.1
  acorn: ^8.19.2
  axe-core: ^4.14.2
  cli-progress: ^3.12.0
  comlink: ^4.4.2
  commander: ^15.1.0
  croner: ^11.2.3
  d3-selection: ^3.0.0
  d3-zoom: ^3.0.0
  dependency-cruiser: ^18.9.1
  diff: ^10.0.1
  drizzle-orm: ^0.45.4
  echarts: ^6.1.0
  elkjs: 0.13.0
  eventsource-parser: ^4.1.5
  express: ^5.1.0
  # Version 5 draws only asynchronously, and `synod/testgen` has synchronous functions.
  fast-check: ^4.10.2
  fastest-levenshtein: ^1.0.16
  fflate: ^0.8.4
  fossil-delta: ^2.0.0
  get-tsconfig: ^4.14.8
  globals: ^17.16.0
  get-port: ^7.1.0
  github-slugger: ^2.0.0
  hashring: ^3.2.0
  hono: ^5.0.10
  immutable: ^5.2.1
  jiti: ^2.7.0
  jsonc-parser: ^3.3.1
  kysely: ^0.29.10
  # Exact, because `runtime/src/storage` reads the pages of its data file.
  lmdb: 3.5.12
  magic-bytes.js: ^1.14.2
  modern-tar: ^0.8.7
  mongodb: ^8.0.0
  msgpackr: ^2.1.6
  mysql2: ^3.27.0
  pg: ^8.16.0
  playwright-core: ^1.66.1
  postgres: ^4.4.0
  preact: ^11.3.1
  prom-client: ^15.1.3
  react: ^19.3.1
  react-dom: ^19.3.1
  react-nil: ^2.0.0
  redis: ^6.4.0
  reflect-metadata: ^0.2.2
  rxjs: ^7.8.2
  saxes: ^6.0.0
  simple-statistics: ^8.0.1
  svelte: ^5.66.0
  tinyglobby: ^0.2.17
  tinypool: ^2.2.0
  tinyqueue: ^3.0.0
  typedoc: ^0.28.20
  typedoc-plugin-missing-exports: ^4.1.4
  typeorm: ^1.1.4
  typescript: ^7.1.2
  undici: ^8.14.1
  valibot: ^1.6.0
  vite: ^8.4.6
  vitepress: ^1.6.4
  vitest: ^5.1.2
  vue: ^3.5.49
  ws: ^8.23.4
  xstate: 5.33.5
  xstate4: npm:xstate@^4.38.3
  xstate6: npm:xstate@6.0.0-alpha.52
  zod: ^4.7.4
