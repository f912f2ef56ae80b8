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
  "@biomejs/biome": 2.6.8
  "@dbos-inc/dbos-sdk": ~5.3.0
  "@grpc/grpc-js": ^1.14.7
  "@grpc/proto-loader": ^0.8.1
  "@hono/node-server": ^2.1.8
  "@mermaid-js/tiny": ^11.17.2
  "@microsoft/api-extractor": ^7.61.0
  "@standard-schema/spec": ^1.1.0
  "@statelyai/inspect": 0.7.2
  # Later versions, or what they depend on, need Node 22.
  "@nats-io/jetstream": ~3.3.1
  "@nats-io/transport-node": ~3.3.1
  "@noble/ciphers": ^2.4.0
  "@noble/hashes": ^2.4.0
  # A copy of the API ignores an SDK that an older copy registered, and SDK 2.12 requires a version below 1.10.
  "@opentelemetry/api": ~1.9.0
  "@opentelemetry/exporter-trace-otlp-http": ~0.223.3
  "@opentelemetry/sdk-trace-node": ^2.12.2
  "@peculiar/x509": ^1.14.0
  "@playwright/test": 1.65.1
  "@preact/signals": ^2.11.4
  "@seriousme/openapi-schema-validator": ^2.11.0
  "@sveltejs/vite-plugin-svelte": ^7.4.0
  "@swc/core": ^1.16.22
  "@trpc/client": ^11.8.0
  "@trpc/server": ^11.8.0
  "@types/cli-progress": ^3.11.6
  "@types/d3-selection": ^3.0.11
  "@types/d3-zoom": ^3.0.8
  "@types/express": ^5.0.0
  "@types/hashring": ^3.2.5
  "@types/node": ^20.19.0
  "@types/pg": ^8.15.0
  "@types/react": ^19.3.3
  "@types/react-dom": ^19.3.0
  "@types/ws": ^8.18.2
  "@valibot/to-json-schema": ^1.8.0
  "@vitejs/plugin-react": ^6.0.0
  "@vitejs/plugin-vue": ^6.1.2
  "@xstate/graph": 3.0.4
  "@xstate/inspect": 0.8.0
  "@xstate/react": ^6.1.0
  "@xstate/svelte": ^5.0.0
  "@xstate/vue": ^5.0.1
  acorn: ^8.16.0
  axe-core: ^4.11.0
  cli-progress: ^3.12.0
  comlink: ^4.4.2
  commander: ^14.0.3
  croner: ^11.2.1
  d3-selection: ^3.0.0
  d3-zoom: ^3.0.0
  dependency-cruiser: ^17.4.3
  diff: ^8.0.4
  drizzle-orm: ^0.45.4
  echarts: ^6.1.0
  elkjs: 0.12.1
  # Version 4 needs Node 22.
  eventsource-parser: ^3.1.1
  express: ^5.1.0
  fast-check: ^4.10.2
  fastest-levenshtein: ^1.0.16
  fflate: ^0.8.4
  fossil-delta: ^2.0.0
  get-tsconfig: ^4.14.8
  globals: ^17.15.1
  get-port: ^7.1.0
  github-slugger: ^2.0.0
  hashring: ^3.2.0
  hono: ^4.13.19
  immutable: ^5.2.1
  jiti: ^2.7.0
  jsonc-parser: ^3.3.1
  # Version 0.29 needs Node 22.
  kysely: ^0.28.8
  # Exact, because `runtime/src/storage` reads the pages of its data file.
  lmdb: 3.5.6
  magic-bytes.js: ^1.13.1
  modern-tar: ^0.8.7
  # Version 8 needs Node 22.
  mongodb: ^7.10.0
  msgpackr: ^2.1.3
  mysql2: ^3.27.0
  pg: ^8.16.0
  playwright-core: ^1.65.1
  postgres: ^4.4.0
  preact: ^11.2.0
  prom-client: ^15.1.3
  react: ^19.3.1
  react-dom: ^19.3.1
  react-nil: ^2.0.0
  redis: ^6.4.0
  rxjs: ^7.8.2
  saxes: ^6.0.0
  simple-statistics: ^7.12.1
  svelte: ^5.63.0
  tinyglobby: ^0.2.17
  tinypool: ^2.2.0
  tinyqueue: ^3.0.0
  typedoc: ^0.28.20
  typedoc-plugin-missing-exports: ^4.1.4
  typeorm: ^1.1.4
  typescript: ^7.1.2
  undici: ^7.30.4
  valibot: ^1.5.0
  vite: ^8.3.8
  vitepress: ^1.6.4
  vitest: ^4.1.12
  vue: ^3.5.48
  ws: ^8.23.0
  xstate: 5.33.3
  xstate4: npm:xstate@^4.38.3
  xstate6: npm:xstate@6.0.0-alpha.52
  zod: ^4.6.7
