import { expect, test } from "vitest";
import { CertificateDates } from "./certificate-dates.ts";

function hintFor(text) {
  const dates = new CertificateDates(0);
  dates.read(text);
  dates.read("another line");
  return dates.hint;
}

test.each([
  "x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:09Z is before",
  "remote error: tls: expired certificate",
  "PKIX path validation failed: java.security.cert.CertPathValidatorException: validity check failed",
  "java.security.cert.CertificateNotYetValidException: NotBefore: Tue Jun 01 00:00:00 UTC 2027",
  "javax.net.ssl.SSLHandshakeException: NotAfter: Sun Jun 01 00:00:00 UTC 2025",
  "Received fatal alert: certificate_expired",
  "[SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: certificate is not yet valid",
  "sslv3 alert certificate expired",
  "code: 'CERT_NOT_YET_VALID'",
  "invalid peer certificate: NotValidYet",
  "invalid peer certificate: certificate not valid yet: verification time 1767225600 (UNIX)",
  "Custom { kind: InvalidData, error: InvalidCertificate(ExpiredContext {",
  "The remote certificate is invalid because of errors in the certificate chain: NotTimeValid",
])("names startTime for: %s", (text) => {
  expect(hintFor(text)).toMatch(/1970-01-01\. Set startTime/);
});

test.each([
  "x509: certificate signed by unknown authority",
  "invalid peer certificate: NotValidForName",
  "loaded a certificate, NotAfter: 2030-01-01",
  "the lease has expired",
])("has no hint for: %s", (text) => {
  expect(hintFor(text)).toBeNull();
});
