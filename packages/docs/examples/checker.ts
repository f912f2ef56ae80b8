import { check } from '@synod/checker';
import { specification } from '@synod/machines/two-phase-commit';

const [model] = specification.models;
if (model) console.log(check(model.configure(3), specification.roles).distinct); // 288
