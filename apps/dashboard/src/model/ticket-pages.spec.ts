import { FIRST_PAGES, pagesBeside, ticketsRequest } from './ticket-pages';

it('the dashboard paginates each ticket list separately', () => {
  const answer = { asked: { next: 40 }, unsure: { next: null } };
  expect(pagesBeside(FIRST_PAGES, 'unsure', answer)).toEqual({ page: 1, previous: undefined, next: undefined });
  const { next: second = FIRST_PAGES } = pagesBeside(FIRST_PAGES, 'asked', answer);
  expect(ticketsRequest(second)).toEqual({ asked_before: 40 });
  expect(pagesBeside(second, 'asked', answer)).toMatchObject({ page: 2, previous: FIRST_PAGES });
});
