import { describeRecordings, isQuick, RECORDINGS } from './testing/released-data';

describeRecordings(RECORDINGS.filter(isQuick));
