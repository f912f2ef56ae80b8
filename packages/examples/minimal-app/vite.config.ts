import { serveApp } from 'synod/vite';
import { defineConfig } from 'vite';

export default defineConfig({
  plugins: [serveApp('dev.ts', { prefix: '/api/tickets' })],
  clearScreen: false,
  // Other instances may be serving the folder while this one builds.
  build: { emptyOutDir: false },
  server: { host: '127.0.0.1' },
});
