// For Synod's other packages. This entry is not published.

export { runJob } from './job.ts';
export { serveJobs } from './worker.ts';
