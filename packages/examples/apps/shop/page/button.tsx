import type { ComponentProps } from 'react';

type Props = ComponentProps<'button'> & { enabled: boolean; primary?: boolean };

/** A button that keeps the keyboard's focus while it is disabled. */
export function Button({ enabled, primary, onClick, ...props }: Props) {
  return (
    <button
      type="button"
      className={primary ? 'primary' : undefined}
      aria-disabled={!enabled}
      onClick={enabled ? onClick : (event) => event.preventDefault()}
      {...props}
    />
  );
}
