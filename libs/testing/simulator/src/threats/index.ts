export { ATTACKS } from './attacks';
export {
  attackFigures,
  falseAlarmsIn,
  framedBy,
  honestFigures,
  tryOut,
  watchTrace,
  type AttackFigures,
  type HonestFigures,
  type Outcome,
} from './evaluate';
export { BENIGN_FAULTS } from './benign-faults';
export { recordTrace, type Scenario, type Trace } from './scenario';
