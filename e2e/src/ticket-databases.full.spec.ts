import { itSurvivesKills, useBank } from './testing/bank';

useBank();

describe('the built-in PostgreSQL ticket store', () => {
  itSurvivesKills(200);
});
