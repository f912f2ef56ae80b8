/// <reference types="vite/client" />

import drawingCss from '../src/model/chart/drawing.css?raw';
import chartCss from '../widgets/chart/chart-live.css?raw';
import spacetimeCss from '../widgets/spacetime/spacetime.css?raw';
import themeCss from '../widgets/theme.css?raw';
import ownCss from './elements.css?raw';

let cached: CSSStyleSheet | undefined;

/** The style sheet shared by all elements. Content security policies do not block constructed style sheets. */
export function sharedStyleSheet(): CSSStyleSheet {
  if (cached) return cached;
  cached = new CSSStyleSheet();
  // The page defines themes on `:root`; an element defines them inside its shadow tree.
  cached.replaceSync([themeCss.replaceAll(':root', '.synod'), drawingCss, chartCss, spacetimeCss, ownCss].join('\n'));
  return cached;
}
