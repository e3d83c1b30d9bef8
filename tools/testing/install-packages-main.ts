import { installKubernetes } from "../../harness/drivers/kubernetes/testing/programs.ts";
import { installPackages } from "../../harness/software/software.ts";
import { missingPackages } from "./test-kinds.ts";

/** Installs the programs that tests need and this machine lacks. */
await Promise.all([installPackages([...new Set(missingPackages())]), installKubernetes()]);
