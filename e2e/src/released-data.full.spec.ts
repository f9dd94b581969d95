import { isQuick, RECORDINGS } from './testing/recordings';
import { describeRecordings } from './testing/released-data';

describeRecordings(RECORDINGS.filter((each) => !isQuick(each)));
