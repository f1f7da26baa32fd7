package org.beaconrelay.perf.plan;

import java.util.List;
import java.util.stream.Collectors;

/// The report as an HTML page, which opens without a network.
final class PlanPage {
  private PlanPage() {}

  static String of(List<Section> sections) {
    return """
    <!DOCTYPE html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width">
    <title>Capacity of Beacon Relay</title>
    <style>
    body { font: 16px/1.5 sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; color: #222 }
    h1 { font-size: 1.5rem }
    h2 { font-size: 1.15rem; margin: 2rem 0 .3rem }
    h2:first-of-type + p { font-size: 1.15rem; font-weight: bold }
    table { border-collapse: collapse; display: block; overflow-x: auto }
    td, th { text-align: left; padding: .2rem 1.2rem .2rem 0; white-space: nowrap; border-bottom: 1px solid #ddd }
    pre { background: #f4f4f4; padding: .6rem; overflow-x: auto }
    code { white-space: nowrap }
    figure { margin: 1rem 0 }
    figcaption { color: #555; font-size: 14px }
    .bar { display: grid; grid-template-columns: 22rem 1fr 6rem; gap: 0 .7rem; align-items: center; margin: .4rem 0 }
    .track { position: relative; height: 1.1rem; background: #eee }
    .track span { position: absolute; height: 100%%; left: 0 }
    .track .headroom { left: auto; right: 0; background: repeating-linear-gradient(135deg, #aaa 0 2px, #eee 2px 7px) }
    .enough { background: #1769aa } .short { background: #c62828 }
    @media (max-width: 44rem) {
      .bar { grid-template-columns: 1fr 6rem }
      .bar > :first-child { grid-column: 1 / 3 }
      td:first-child { white-space: normal; min-width: 8rem }
    }
    </style>
    <h1>Capacity of Beacon Relay</h1>
    %s</html>
    """
        .formatted(sections.stream().map(Section::toHtml).collect(Collectors.joining()));
  }
}
