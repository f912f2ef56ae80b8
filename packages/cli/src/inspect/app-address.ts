import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** Holds the URL that apps in this directory connect to, so that it survives a restart of the inspector. */
export const APP_URL_FILE = '.synod/inspector-url';

/** Returns undefined if the file is missing or damaged. */
export async function readAppAddress(): Promise<{ readonly port: number; readonly token: string } | undefined> {
  const text = await readFile(APP_URL_FILE, 'utf8').catch(() => '');
  const [, port, token] = /:(\d+)\/publish\?token=([\w-]{20,})$/m.exec(text) ?? [];
  return token !== undefined && URL.canParse(text) ? { port: Number(port), token } : undefined;
}

export const saveAppUrl = (url: string): Promise<void> => save(APP_URL_FILE, url);

/** Holds the token of actor systems. It is not that of apps, which is in the code of their pages. */
const PUBLISHER_TOKEN_FILE = '.synod/inspector-token';

/** Returns undefined if the file is missing or damaged. */
export const readPublisherToken = async (): Promise<string | undefined> =>
  /^[\w-]{20,}$/m.exec(await readFile(PUBLISHER_TOKEN_FILE, 'utf8').catch(() => ''))?.[0];

export const savePublisherToken = (token: string): Promise<void> => save(PUBLISHER_TOKEN_FILE, token);

/** The line has a token, so git must ignore its folder. */
async function save(file: string, line: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(join(dirname(file), '.gitignore'), '*\n');
  await writeFile(file, `${line}\n`, { mode: 0o600 });
}
