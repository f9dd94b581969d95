import { describeRecordings, isQuick, RECORDINGS } from './testing/released-data';

describeRecordings(RECORDINGS.filter((each) => !isQuick(each)));
