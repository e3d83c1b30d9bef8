import { installPackages } from "../../harness/cluster/local/install-packages.ts";
import { missingPackages } from "./test-kinds.ts";

/** Installs the programs that tests need and this machine lacks. */
await installPackages([...new Set(missingPackages())]);
