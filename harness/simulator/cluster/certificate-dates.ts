import type { NotTested } from "../../core/verdicts/not-tested.ts";

const WORDINGS: readonly RegExp[] = [
  // Go, OpenSSL, Node.js, Python and rustls
  /certificate (has expired|is not yet valid|not valid yet|expired)/,
  // The codes of OpenSSL and Node.js
  /CERT_(NOT_YET_VALID|HAS_EXPIRED)/,
  // Java
  /Certificate(NotYetValid|Expired)Exception|CertPathValidatorException: (validity|timestamp) check failed|Exception: Not(Before|After): /,
  // rustls and webpki
  /(peer certificate: |InvalidCertificate\(|\bCert)(NotValidYet|Expired)/,
  // .NET
  /\bNotTimeValid\b/,
  // The alert that the owner of the certificate receives
  /tls: expired certificate|certificate_expired|CERTIFICATE_EXPIRED|(alert: |AlertReceived\()CertificateExpired/,
];
const DATE_ERROR = new RegExp(WORDINGS.map(({ source }) => source).join("|"));

/** Looks for errors about a certificate's dates, whose usual cause is that the simulated date is not today's. */
export class CertificateDates {
  readonly #start: string;
  #hasError = false;

  constructor(startMs: number) {
    this.#start = new Date(startMs).toISOString().replace("T00:00:00.000Z", "");
  }

  read(text: string): void {
    this.#hasError ||= DATE_ERROR.test(text);
  }

  /** Null unless a text had such an error. */
  get hint(): string | null {
    return this.#hasError
      ? `A certificate is not valid on the simulated date, ${this.#start}. Set startTime in the system's definition to "now", or to a date on which the certificate is valid.`
      : null;
  }

  get limits(): readonly NotTested[] {
    return this.hint === null ? [] : [{ kind: "simulator-limit", message: this.hint }];
  }
}
