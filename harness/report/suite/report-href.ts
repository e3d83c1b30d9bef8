/** Returns the link to a run's report, given the run's folder relative to the page. */
export function reportHref(folder: string): string {
  return `${folder.split("/").map(encodeURIComponent).join("/")}/report.html`;
}
