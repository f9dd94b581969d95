export { issueCertificate, type TestCertificate } from './certificates';
