import { isSynodError, SynodError, type TraceRecord } from '@synod/protocol';
import { checkOptions, describeError } from '@synod/statechart/internal';
import {
  asyncScheduler,
  Observable,
  type OperatorFunction,
  type SchedulerLike,
  type Subscriber,
  type Subscription,
} from 'rxjs';
import type { Misfit } from './misfit.ts';
import { Validator } from './validator.ts';
import type { TraceVerdict, ValidationTarget, ValidatorOptions } from './verdict.ts';

/** The events of `validate`. */
export type ValidationEvent =
  /** The first record that does not match the machines. */
  | { readonly type: 'misfit'; readonly misfit: Misfit }
  /** The validator could not keep up and started again. The records in between are not validated. */
  | { readonly type: 'gap'; readonly records: number }
  /** The validator failed and stopped. */
  | { readonly type: 'failed'; readonly error: SynodError }
  /** The final result, at the end of the stream or of the validation. */
  | { readonly type: 'verdict'; readonly verdict: TraceVerdict };

/** The options of `validate`. */
export interface ValidateOptions extends Omit<ValidatorOptions, 'header'> {
  /** Maximum number of records that wait for validation. Default 20,000. */
  readonly maxBacklog?: number;
  /** How long the validator works before it yields to the event loop, in milliseconds. Default 4. */
  readonly sliceMs?: number;
  /** The scheduler for validation. Default: `asyncScheduler` of rxjs. */
  readonly scheduler?: SchedulerLike;
}

const OPTIONS = 'maxBacklog scheduler sliceMs limits maxInFlight transport';
const WITHIN = { limits: 'characters depth items values', transport: 'byReference fifo once prompt' } as const;

/**
 * Validates a live trace: `system.trace$.pipe(validate(raft)).subscribe(…)`. Records are queued and validated later, in
 * short slices, so the system is not affected, and memory is bounded. The stream never fails because of a trace. At the
 * first record that does not match, it emits a `misfit` and the verdict, and unsubscribes. When the queue is full, it
 * is discarded, and the operator subscribes again: `trace$` first sends each subscriber the current state of all
 * actors.
 */
export const validate = (
  target: ValidationTarget | readonly ValidationTarget[],
  options: ValidateOptions = {},
): OperatorFunction<TraceRecord, ValidationEvent> => {
  checkOptions('validate', options, OPTIONS, { within: WITHIN });
  return (source) =>
    new Observable((subscriber) => {
      const validation = new StreamValidation(source, target, options, subscriber);
      validation.subscribe();
      return () => validation.close();
    });
};

class StreamValidation {
  readonly #source: Observable<TraceRecord>;
  readonly #target: ValidationTarget | readonly ValidationTarget[];
  readonly #options: ValidateOptions;
  readonly #listener: Subscriber<ValidationEvent>;
  readonly #scheduler: SchedulerLike;
  #validator: Validator;
  #backlog: TraceRecord[] = [];
  #next = 0;
  #subscription: Subscription | undefined;
  /** Identifies the current subscription. */
  #number = 0;
  #turn: Subscription | undefined;
  #ended: { readonly error?: unknown } | undefined;

  constructor(
    source: Observable<TraceRecord>,
    target: ValidationTarget | readonly ValidationTarget[],
    options: ValidateOptions,
    listener: Subscriber<ValidationEvent>,
  ) {
    this.#source = source;
    this.#target = target;
    this.#options = options;
    this.#listener = listener;
    this.#scheduler = options.scheduler ?? asyncScheduler;
    this.#validator = new Validator(target, options);
  }

  subscribe(): void {
    const number = ++this.#number;
    // A synchronous source may keep emitting inside `subscribe` after this subscription was abandoned.
    const isCurrent = () => number === this.#number;
    const subscription = this.#source.subscribe({
      next: (record) => isCurrent() && this.#add(record),
      complete: () => isCurrent() && this.#end({}),
      error: (error: unknown) => isCurrent() && this.#end({ error }),
    });
    if (isCurrent()) this.#subscription = subscription;
    else subscription.unsubscribe();
  }

  close(): void {
    this.#unsubscribe();
    this.#turn?.unsubscribe();
    this.#forget();
  }

  #forget(): void {
    this.#backlog = [];
    this.#next = 0;
  }

  #unsubscribe(): void {
    this.#number++;
    this.#subscription?.unsubscribe();
  }

  #add(record: TraceRecord): void {
    if (this.#backlog.length - this.#next >= (this.#options.maxBacklog ?? 20_000)) return this.#overflow();
    this.#backlog.push(record);
    this.#schedule();
  }

  #end(how: { readonly error?: unknown }): void {
    this.#ended = how;
    this.#schedule();
  }

  /** Discards the backlog, and subscribes again in a later task. */
  #overflow(): void {
    const records = this.#backlog.length - this.#next + 1;
    this.close();
    this.#turn = this.#scheduler.schedule(() => {
      this.#turn = undefined;
      this.#listener.next({ type: 'gap', records });
      this.#validator = new Validator(this.#target, this.#options);
      this.subscribe();
    });
  }

  #schedule(): void {
    this.#turn ??= this.#scheduler.schedule(() => {
      this.#turn = undefined;
      this.#slice();
    });
  }

  #slice(): void {
    const until = performance.now() + (this.#options.sliceMs ?? 4);
    try {
      while (this.#next < this.#backlog.length && performance.now() < until) {
        const misfit = this.#validator.next(this.#backlog[this.#next++] as TraceRecord);
        if (!misfit) continue;
        this.#unsubscribe();
        this.#listener.next({ type: 'misfit', misfit });
        return this.#conclude();
      }
    } catch (error) {
      this.#unsubscribe();
      this.#listener.next({ type: 'failed', error: coded(error) });
      return this.#conclude();
    }
    if (this.#next < this.#backlog.length) return this.#schedule();
    this.#forget();
    if (this.#ended) this.#conclude();
  }

  #conclude(): void {
    this.#backlog = [];
    this.#listener.next({ type: 'verdict', verdict: this.#validator.verdict() });
    if (this.#ended && 'error' in this.#ended) this.#listener.error(this.#ended.error);
    else this.#listener.complete();
  }
}

const coded = (error: unknown): SynodError =>
  isSynodError(error)
    ? error
    : new SynodError(
        'VALIDATOR_FAILED',
        `The validator failed (${describeError(error)}). This is a bug in Synod; please report it.`,
        {
          cause: error,
        },
      );
