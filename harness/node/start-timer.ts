/** Fires after pending input, as in the simulator. After a pause, Node.js would run timers before earlier messages. */
export function startTimer(delayMs: number, run: () => void): () => void {
  let afterInput: NodeJS.Immediate | undefined;
  const timer = setTimeout(() => {
    afterInput = setImmediate(run);
  }, delayMs);
  return () => {
    clearTimeout(timer);
    clearImmediate(afterInput);
  };
}
