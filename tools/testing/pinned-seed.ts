// Every run of the tests gets the same random cases, so that none passes or fails by chance. The nightly run looks for
// new failures. To repeat one, pass the seed and the path that it prints to `fc.assert`.
import fc from "fast-check";

if (!process.env.FAULTLINE_NIGHTLY) fc.configureGlobal({ seed: 1 });
