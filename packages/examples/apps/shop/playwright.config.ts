import { defineConfig } from '@playwright/test';

export default defineConfig({
  testDir: 'test',
  testMatch: '*.spec.ts',
  use: { launchOptions: { executablePath: process.env.CHROMIUM } },
});
