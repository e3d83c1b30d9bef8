/**
 * Environment for Faultline's own programs, which never use TLS. If extra CA certificates are configured, Node.js 20
 * parses all its certificates on startup, which costs three times the CPU of the startup itself on every node restart.
 */
export const WITHOUT_CERTIFICATES = { NODE_EXTRA_CA_CERTS: "" } as const;
