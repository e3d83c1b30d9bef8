import type { ProgramStacks, ThreadGroup } from "../../core/history/trace.ts";
import { countOf } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { Notes, Section } from "../html/parts.tsx";
import { groupText, ownCallOf } from "./stack-steps.ts";
import { framesText } from "./step.ts";

const MAX_GROUPS = 40;
const MAX_OPEN = 4;
const LINE_CHARS = 300;

/** Where the threads of stuck nodes waited at the end of the run. */
export function StacksSection({ all }: { readonly all: readonly ProgramStacks[] }) {
  return (
    <Section id="stacks" title="Stacks">
      <p>
        Taken at the end of an exact replay. Equal stacks are shown once, with the innermost call
        first. The first call outside a library is highlighted.
      </p>
      {all.map((stacks) => {
        const { groups, node, problem, program, unit } = stacks;
        const count = groups.reduce((sum, it) => sum + it.count, 0);
        const more = `${countOf(groups.length - MAX_GROUPS, "more stack")} in nodes/${node}/stacks.txt.`;
        return (
          <div key={`${node} ${program}`}>
            <h3>
              {oneLine(`${node}: ${program}, ${problem ? "no stacks" : countOf(count, unit)}`, 100)}
            </h3>
            {problem && <p>{oneLine(problem, LINE_CHARS)}</p>}
            {groups.slice(0, MAX_GROUPS).map((group, at) => (
              <Group
                key={at}
                group={group}
                stacks={stacks}
                isOpen={group.waitsForLock && at < MAX_OPEN}
              />
            ))}
            <Notes notes={groups.length > MAX_GROUPS ? [more] : []} />
          </div>
        );
      })}
    </Section>
  );
}

interface GroupProps {
  readonly group: ThreadGroup;
  readonly stacks: ProgramStacks;
  readonly isOpen: boolean;
}

function Group({ group, isOpen, stacks }: GroupProps) {
  const own = ownCallOf(group);
  return (
    <details class="log" open={isOpen}>
      <summary>
        {oneLine(groupText(group, stacks), LINE_CHARS)}{" "}
        {own?.file && <span class="muted">{oneLine(framesText([own]), LINE_CHARS)}</span>}
      </summary>
      <pre>
        {group.calls.map((call, at) => {
          const code = call.code[call.line - call.firstLine]?.trim();
          const head = [call.name, call.file && framesText([call])].map((it) =>
            oneLine(it, LINE_CHARS),
          );
          const text = `${head.join("  ").trim()}\n${code ? `    ${oneLine(code, LINE_CHARS)}\n` : ""}`;
          return call === own ? <mark key={at}>{text}</mark> : text;
        })}
      </pre>
    </details>
  );
}
