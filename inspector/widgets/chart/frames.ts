// The countdown callbacks. They share one animation loop, which runs only while there are any.

const counting = new Set<() => void>();
let scheduled = false;

function turn(): void {
  scheduled = false;
  for (const draw of counting) draw();
  schedule();
}

function schedule(): void {
  if (scheduled || counting.size === 0) return;
  scheduled = true;
  requestAnimationFrame(turn);
}

/** Calls `draw` on every animation frame until the returned function is called. */
export function onEachAnimationFrame(draw: () => void): () => void {
  counting.add(draw);
  schedule();
  return () => void counting.delete(draw);
}
