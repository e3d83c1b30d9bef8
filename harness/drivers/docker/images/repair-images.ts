import { HarnessError, messageOf } from "../../../core/errors.ts";
import { findBase } from "./base-image.ts";
import { buildBaseImage } from "./build-base.ts";
import type { ImageOptions } from "./build-image.ts";
import { ensureImages, type ImageNames } from "./images.ts";

/**
 * Like {@link ensureImages}, but if there is no base image and no registry, first builds a base from this machine's
 * Debian packages.
 * @throws HarnessError if that fails too.
 */
export async function repairImages(options: ImageOptions): Promise<ImageNames> {
  try {
    await findBase(options);
  } catch (thrown) {
    // Never substitute another image for a base that the user named.
    if (process.env.FAULTLINE_BASE_IMAGE || !(thrown instanceof HarnessError)) throw thrown;
    options.onProgress(messageOf(thrown));
    await buildBaseImage(options);
  }
  return ensureImages(options);
}
