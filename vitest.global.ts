// Tests run the built modules, and browser tests open the built page.
export { bootstrap as default } from './.scripts/bootstrap.mjs';
