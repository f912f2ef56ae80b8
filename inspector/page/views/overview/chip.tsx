import { useEffect, useRef } from 'preact/hooks';
import type { Point } from '../../../src/model/chart/drawing.ts';
import type { OutlineEdge } from '../../../src/model/chart/outline.ts';
import { onEachAnimationFrame } from '../../../widgets/chart/frames.ts';
import { actorHue, actorStatusText } from '../../state/actor-status.ts';
import { faults, isShowingLive } from '../../state/faults.ts';
import { partitionLetter } from '../../state/membership.ts';
import { isMotionReduced } from '../../ui/motion.ts';
import { actorClockTime } from '../charts/now.ts';
import { CAPTION_HEIGHT, type ChipSize, TIMER_RING_GAP } from './chip-layout.ts';
import { type RoleMember, selectedChip } from './roles.ts';

/** An actor's chip and its position. */
export interface PlacedChip extends Point {
  readonly member: RoleMember;
  /** The id of the state that contains the chip. */
  readonly state: string;
  readonly fit: ChipSize;
  readonly captions: readonly string[];
}

/** Props that make an SVG element act as a button. Its `<title>` is its accessible name. */
export const svgButtonProps = (state: { 'aria-pressed': boolean } | { 'aria-expanded': boolean }, act: () => void) =>
  ({
    ...state,
    role: 'button',
    tabindex: 0,
    onClick: act,
    onKeyDown: (event: KeyboardEvent) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      act();
    },
  }) as const;

/** An actor's chip. The element is reused across state changes, so that the move is animated. */
export function ActorChip({ placed, edges }: { placed: PlacedChip; edges: readonly OutlineEdge[] }) {
  const { member, state, fit, captions, x, y } = placed;
  const { node, name, actor, up } = member;
  const isPaused = faults.value.paused.includes(node);
  const group = partitionLetter(node);
  const isPicked = selectedChip.value === actor.address;
  const words = [`${name}: ${actorStatusText(actor, up)}`, isPaused && 'paused', group && `group ${group}`];
  const label = words.filter(Boolean).join(', ');
  const shape = (more: number) => {
    const width = fit.width + 2 * more;
    const height = fit.height + 2 * more;
    return { x: -width / 2, y: -height / 2, width, height, rx: height / 2 };
  };
  const timer = Object.keys(fit.height >= 24 && !isPaused ? actor.timers : {}).find((id) =>
    edges.some(({ from, transitions }) => from === state && transitions.some(({ ref }) => ref.includes(`#${id}[`))),
  );
  return (
    <g
      class={`chip ${actorHue(actor, up)}${isPaused ? ' paused' : ''}`}
      style={{ transform: `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)` }}
      data-node={node}
      data-actor={actor.address}
      data-in={state}
      {...svgButtonProps({ 'aria-pressed': isPicked }, () => {
        selectedChip.value = isPicked ? undefined : actor.address;
      })}
    >
      <title>{label}</title>
      <rect class="pill" {...shape(0)} />
      {timer !== undefined && <Countdown member={member} id={timer} shape={shape(TIMER_RING_GAP)} />}
      {fit.font > 0 && (
        <text class="chip-name" font-size={fit.font}>
          {name}
        </text>
      )}
      {captions.slice(0, fit.lines).map((text, line) => (
        <text key={line} class="caption" y={fit.height / 2 + (line + 0.85) * CAPTION_HEIGHT}>
          {text}
        </text>
      ))}
      {group !== undefined && fit.font > 0 && (
        <g
          class={`side group-${(group.charCodeAt(0) - 65) % 4}`}
          transform={
            fit.height < 24
              ? `translate(${fit.width / 2 + 1} ${-fit.height / 2}) scale(0.75)`
              : `translate(${fit.width / 2 - 2} ${3 - fit.height / 2})`
          }
        >
          <circle r={8} />
          <text>{group}</text>
        </g>
      )}
    </g>
  );
}

/** The countdown ring of a timer that would move the actor to another state. */
function Countdown({ member: { actor }, id, shape }: { member: RoleMember; id: string; shape: object }) {
  const ring = useRef<SVGRectElement>(null);
  const runs = isShowingLive.value && !isMotionReduced.value;
  useEffect(() => {
    const { setAt = 0, delayMs = 0 } = actor.timers[id] ?? {};
    const draw = (): void => {
      const gone = delayMs > 0 ? Math.max(0, Math.min(1, (actorClockTime(actor) - setAt) / delayMs)) : 1;
      ring.current?.style.setProperty('stroke-dashoffset', gone.toFixed(2));
    };
    draw();
    return runs ? onEachAnimationFrame(draw) : undefined;
  });
  return <rect ref={ring} class="countdown" {...shape} pathLength={1} />;
}
