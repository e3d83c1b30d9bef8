import { oneLine } from "../../core/text/visible.ts";

const MAX_NAMES = 40;

/** Explains the abbreviated message types in a diagram. */
export function MessageLegend({ names }: { readonly names: ReadonlyMap<string, string> }) {
  const abbreviated = [...names].filter(([type, name]) => type !== name);
  return (
    <ul class="legend">
      {abbreviated.slice(0, MAX_NAMES).map(([type, name]) => (
        <li key={type}>
          <b>{name}</b> {oneLine(type, 40)}
        </li>
      ))}
    </ul>
  );
}
