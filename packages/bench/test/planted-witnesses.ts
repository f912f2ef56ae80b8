import type { PlantedSystem } from '../src/testgen/planted/systems.ts';
import type { TrialStep } from '../src/testgen/planted/trial.ts';

const add = (amount: number, receipt = true) => ({ type: 'ADD_ITEM', amount, receipt });
const remove = { type: 'REMOVE_ITEM', index: 0 };
const submit = { type: 'SUBMIT' };
const approve = { type: 'APPROVE', role: 'manager' };
const sendBack = (reason: string) => ({ type: 'RETURN', reason });
const pay = (amount: number) => ({ type: 'PAY', amount });

const quantity = (count: number) => ({ type: 'SET_QUANTITY', quantity: count });
const discount = (code = 'SAVE20') => ({ type: 'APPLY_CODE', code });
const next = { type: 'NEXT' };
const back = { type: 'BACK' };
const toDelivery = (count: number) => [quantity(count), next, { type: 'ENTER_EMAIL', email: 'user@example.com' }];
const byEmail = { type: 'CHOOSE_DELIVERY', method: 'email' };
const byPost = (postcode = '12345') => [
  { type: 'CHOOSE_DELIVERY', method: 'post' },
  { type: 'ENTER_POSTCODE', postcode },
];
const toPayment = [...toDelivery(1), byEmail];
const terms = (accepted: boolean) => ({ type: 'ACCEPT_TERMS', accepted });
const card = (kind: string) => ({ type: 'PAY', card: kind });

const MINUTE = 60_000;
const CODE = '482913';
const logIn = { type: 'LOG_IN', password: 'Correct-Horse' };
const wrongPassword = { type: 'LOG_IN', password: 'wrong' };
const lockOut = [wrongPassword, wrongPassword, wrongPassword];
const code = (digits: string, trustDevice = false) => ({ type: 'ENTER_CODE', code: digits, trustDevice });
const resend = { type: 'RESEND_CODE' };
const activity = { type: 'ACTIVITY' };
const logOut = { type: 'LOG_OUT' };

/** For each planted bug, a run whose last step shows it. */
export const WITNESSES: Record<PlantedSystem['name'], Record<string, TrialStep[]>> = {
  expenses: {
    'stale-total': [add(10), remove],
    'false-receipt': [add(80, false)],
    'extra-item': [add(1), add(2), add(3), add(4)],
    'remove-by-value': [add(10), add(10), remove],
    'remove-in-review': [add(80), submit, remove],
    'limit-boundary': [add(1000), submit, approve],
    'manager-approves-twice': [add(2000), submit, approve, approve],
    'approval-survives-withdrawal': [add(2000), submit, approve, { type: 'WITHDRAW' }, submit],
    'blank-reason': [add(80), submit, sendBack('  ')],
    'auto-approve-returned': [add(80), submit, sendBack('Too much'), remove, add(40), submit],
    overpayment: [add(40), submit, pay(30), pay(30)],
    'cancel-after-payment': [add(40), submit, pay(30), { type: 'CANCEL' }],
  },
  tickets: {
    'empty-basket': [next],
    'quantity-boundary': [quantity(8)],
    'case-sensitive-code': [discount('save20')],
    'discount-stacks': [quantity(1), discount(), discount()],
    'unanchored-postcode': [...toDelivery(1), ...byPost('123456')],
    'postage-before-discount': [discount(), ...toDelivery(4), ...byPost()],
    'stale-postage': [...toDelivery(1), ...byPost(), back, back, byEmail],
    'back-to-skipped-step': [...toPayment, back],
    'terms-stay-checked': [...toPayment, terms(true), terms(false)],
    'declines-reset': [...toPayment, terms(true), card('declined'), back, byEmail],
    'back-after-purchase': [...toPayment, terms(true), card('valid'), back],
    'discount-survives-order': [discount(), ...toPayment, terms(true), card('valid'), { type: 'START_OVER' }],
  },
  login: {
    'extra-attempt': [...lockOut],
    'password-before-lock': [...lockOut, logIn],
    'password-resets-failures': [wrongPassword, logIn],
    'trust-before-check': [logIn, code('0', true)],
    'resends-not-reset': [logIn, resend, logOut, logIn],
    'resend-keeps-deadline': [logIn, MINUTE, resend, MINUTE],
    'lock-in-milliseconds': [...lockOut, MINUTE],
    'code-timer-unlocks': [logIn, code('0'), code('0'), code('0'), 2 * MINUTE],
    'warning-timer-leak': [logIn, code(CODE), 10 * MINUTE, activity, MINUTE],
    'sliding-session': [logIn, code(CODE), 10 * MINUTE, activity, 10 * MINUTE, activity, 10 * MINUTE],
    'trust-survives-lockout': [logIn, code(CODE, true), logOut, ...lockOut],
    'unlock-skips-disabled': [...lockOut, 15 * MINUTE, ...lockOut, { type: 'ADMIN_UNLOCK' }],
  },
};
