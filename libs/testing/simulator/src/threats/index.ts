export { ATTACKS } from './attacks';
export { attackFigures, falseAlarmsIn, framedBy, honestFigures, tryOut, type Outcome } from './evaluate';
export { BENIGN_FAULTS } from './benign-faults';
