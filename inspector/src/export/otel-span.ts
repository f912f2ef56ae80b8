// The parts of OTLP's JSON encoding that are used here: ids as hexadecimal digits, 64-bit numbers as text, enumerations
// as numbers.

export interface OtlpSpanIds {
  /** 16 bytes. */
  readonly traceId: string;
  /** 8 bytes. */
  readonly spanId: string;
}

export interface OtlpAttribute {
  readonly key: string;
  readonly value: { readonly stringValue: string };
}

export interface OtlpLink extends OtlpSpanIds {
  readonly attributes: readonly OtlpAttribute[];
}

export interface OtlpSpan extends OtlpSpanIds {
  readonly parentSpanId?: string;
  readonly name: string;
  readonly kind: number;
  /** Nanoseconds since 1970. */
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: readonly OtlpAttribute[];
  readonly links?: readonly OtlpLink[];
  readonly status?: { readonly code: number; readonly message: string };
}

export const SPAN_KIND = { internal: 1, producer: 4, consumer: 5 } as const;
export const STATUS_ERROR = 2;
export const OTLP_SCOPE = { name: '@synod/inspector' } as const;

export const otlpAttributes = (values: Readonly<Record<string, string>>): readonly OtlpAttribute[] =>
  Object.entries(values).map(([key, value]) => ({ key, value: { stringValue: value } }));

export const spanLink = ({ traceId, spanId }: OtlpSpanIds, about: Readonly<Record<string, string>> = {}): OtlpLink => ({
  traceId,
  spanId,
  attributes: otlpAttributes(about),
});

const LARGEST = 2n ** 64n - 1n;

/** Unix time in nanoseconds, clamped to OTLP's unsigned 64-bit range. */
export function unixNanos(at: number, epochMs: number): string {
  const nanos = BigInt(Math.round(at * 1_000)) * 1_000n + BigInt(Math.round(epochMs)) * 1_000_000n;
  return String(nanos < 0n ? 0n : nanos > LARGEST ? LARGEST : nanos);
}
