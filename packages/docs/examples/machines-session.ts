import { check } from '@synod/checker';
import { specification } from '@synod/machines/session';

// Every order in which three messages and their confirmations can arrive or be lost.
const [model] = specification.models;
if (model) console.log(check(model.configure(2), specification.roles).distinct); // 4739
