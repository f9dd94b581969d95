import { ApprovalProject, exampleOf } from './approval-project';

let project: ApprovalProject;

beforeAll(async () => {
  project = await ApprovalProject.create();
});
afterAll(() => project.remove());

it('the approval example of README.md runs its action after one approval, despite a restart', async () => {
  await project.expectOnePayment('node', 'readme.mjs', exampleOf('README.md', 'js'), 'pay');
});
