/**
 * Kernel settings for a node's network namespace. Without the first, connections stall long after a partition heals,
 * because the retransmission timeout doubles up to two minutes. The kernel counts retries instead of time, so the
 * others raise the retry limits: connections survive four-minute partitions, and connection attempts last as long as
 * they do by default.
 */
export const CONNECTION_SYSCTLS = {
  "net.ipv4.tcp_rto_max_ms": "1000",
  "net.ipv4.tcp_retries2": "255",
  "net.ipv4.tcp_syn_retries": "127",
  "net.ipv4.tcp_synack_retries": "63",
} as const;
