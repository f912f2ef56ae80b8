import { effect } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { truncateName } from '../../../src/model/chart/text.ts';
import { messageHue } from '../../../src/model/spacetime/hues.ts';
import { cssColourOf } from '../../../src/model/spacetime/pen.ts';
import { shortEventName } from '../../../src/model/store/record-text.ts';
import { isShowingLive } from '../../state/faults.ts';
import { showsActorsAsNodes } from '../../state/single-node.ts';
import { cursor, trace } from '../../state/store.ts';
import { playbackSpeed, playing } from '../../timeline/playback.ts';
import { isMotionReduced } from '../../ui/motion.ts';
import { type LinkMessage, linkMessages } from './flights.ts';
import { curveBetween, type LinkCurve, type NodeLayout, pointOnCurve } from './geometry.ts';
import { isLinkShown } from './state.ts';
import { linkKey } from './traffic.ts';

/** At most `MOST` messages are drawn. They are labelled only if there are at most `MAX_NAMED`. */
const MOST = 60;
const MAX_NAMED = 6;
/** The duration of a message's animation, and the minimum interval between two on one link. */
const TRAVEL_MS = 600;
const APART_MS = 250;
/** The fraction of its link that a lost message travels. */
const LOST = 0.6;
const RADIUS = 5.5;

const endsOf = () => (showsActorsAsNodes.peek() ? 'actor' : 'node');

function curveOf({ from, to }: LinkMessage, places: NodeLayout): LinkCurve | undefined {
  const a = places.at.get(from);
  const b = places.at.get(to);
  return a && b && isLinkShown({ from, to }) ? curveBetween(a, b, places.radius) : undefined;
}

const colourOf = ({ index, isLost }: LinkMessage): string =>
  cssColourOf(isLost ? 'bad' : messageHue(trace.peek(), trace.peek().label(index)));

/** Draws messages on their links: in slow motion while time runs, and at their current position while it is stopped. */
export function DiagramMessages({ places }: { readonly places: NodeLayout }) {
  const isRunning = isShowingLive.value || (playing.value && playbackSpeed.value !== 'events');
  return isRunning && !isMotionReduced.value ? <Travelling places={places} /> : <Standing places={places} />;
}

function Standing({ places }: { readonly places: NodeLayout }) {
  const spots = linkMessages(trace.value, 0, cursor.value, endsOf())
    .flatMap((flight) => {
      const curve = flight.share < 1 && curveOf(flight, places);
      return curve ? [{ flight, ...pointOnCurve(curve, flight.share) }] : [];
    })
    .slice(0, MOST);
  const names = spots.map(({ flight }) => truncateName(shortEventName(trace.value.label(flight.index)), 24));
  return (
    <g class="flights">
      {spots.map(({ flight, x, y }, at) => (
        <g
          key={flight.index}
          class="message"
          style={{ '--hue': colourOf(flight), transform: `translate(${x}px, ${y}px)` }}
        >
          <circle r={RADIUS} />
          {spots.length <= MAX_NAMED && names.indexOf(names[at] as string) === at && <text y={-10}>{names[at]}</text>}
        </g>
      ))}
    </g>
  );
}

/** Uses the Web Animations API, so that no component renders per frame. */
function Travelling({ places }: { readonly places: NodeLayout }) {
  const host = useRef<SVGGElement>(null);
  const latest = useRef(places);
  latest.current = places;
  useEffect(() => {
    const leftAt = new Map<string, number>();
    let since = cursor.peek();
    return effect(() => {
      const until = cursor.value;
      const now = performance.now();
      for (const flight of linkMessages(trace.peek(), since, until, endsOf())) {
        if (!host.current || host.current.childElementCount >= MOST) break;
        const key = linkKey(flight.from, flight.to);
        const curve = now - (leftAt.get(key) ?? -APART_MS) >= APART_MS && curveOf(flight, latest.current);
        if (!curve) continue;
        leftAt.set(key, now);
        send(host.current, flight, curve);
      }
      since = until;
    });
  }, []);
  return <g class="flights" ref={host} />;
}

function send(host: SVGGElement, flight: LinkMessage, curve: LinkCurve): void {
  const dot = host.appendChild(document.createElementNS('http://www.w3.org/2000/svg', 'circle'));
  dot.setAttribute('class', 'message');
  dot.style.setProperty('--hue', colourOf(flight));
  dot.setAttribute('r', String(RADIUS));
  const frames = [0, 0.25, 0.5, 0.75, 1].map((t) => {
    const { x, y } = pointOnCurve(curve, flight.isLost ? t * LOST : t);
    return { transform: `translate(${x}px, ${y}px)`, opacity: flight.isLost && t === 1 ? 0 : 1 };
  });
  dot.animate(frames, { duration: TRAVEL_MS, fill: 'forwards' }).onfinish = () => dot.remove();
}
