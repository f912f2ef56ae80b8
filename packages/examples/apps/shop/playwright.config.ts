import { defineConfig } from '@playwright/test';

export default defineConfig({
  testDir: 'test',
  use: { launchOptions: { executablePath: process.env.CHROMIUM } },
});
