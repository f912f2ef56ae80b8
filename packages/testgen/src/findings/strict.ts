import type { App } from '../app/model/app.ts';
import type { AppResult } from '../app/model/result.ts';
import { counted } from '../app/search/describe.ts';
import type { ChartObstacle } from './obstacles.ts';

type WithObstacles = AppResult & { readonly obstacles: readonly ChartObstacle[] };

/** Adds the obstacles that the cases do not accept to a result, and the names of all. */
export function withObstacles(app: App, result: AppResult, all: readonly ChartObstacle[]): WithObstacles {
  const obstacles = all.filter(({ name }) => !app.accepts(name));
  const names = all.map(({ name }) => name);
  return {
    ...result,
    obstacles,
    findingNames: [...new Set([...result.findingNames, ...names.filter((name) => !app.accepts(name))])],
    accepted: [...new Set([...result.accepted, ...names.filter((name) => app.accepts(name))])],
  };
}

/** Says why a result fails the option `strict`. Undefined if it has no warning. */
export function strictFailureOf({ warnings, obstacles }: WithObstacles): string | undefined {
  const states = obstacles.flatMap((each) => each.states).length;
  const others = warnings.length + obstacles.filter((each) => each.states.length === 0).length;
  const causes = [others > 0 && counted(others, 'warning'), states > 0 && counted(states, 'unreached state')];
  return others + states > 0 ? `The strict check fails on ${causes.filter(Boolean).join(' and ')}.` : undefined;
}
