/** The initial balance of each account in the `bank` workload. Clients and systems both use it. */
export const START_BALANCE = 10;
