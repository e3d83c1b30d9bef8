/** The timeout for something that is expected to happen. It is long because the machine may be busy. */
export const PATIENT_MS = 60_000;
/** The timeout for something that must not happen. */
export const SHORT_MS = 100;
