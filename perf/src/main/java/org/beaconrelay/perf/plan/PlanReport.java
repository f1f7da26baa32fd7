package org.beaconrelay.perf.plan;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;

/// All that `beacon plan` says.
///
/// @param command that has asked
record PlanReport(
    String command,
    LocalDate date,
    PlanText answer,
    Assumptions assumptions,
    LoadCheck loadCheck,
    Evidence evidence,
    Checks checks) {
  /// @param others runs to compare the costs with
  static PlanReport of(
      String command,
      LocalDate date,
      QuestionOptions asked,
      Function<QuestionOptions, CapacityPlan.Question> questions,
      Evidence evidence,
      List<MeasuredRun> others) {
    PlanText answer = new PlanText(new Sizing(questions.apply(asked), evidence.costs()), evidence);
    return new PlanReport(
        command,
        date,
        answer,
        new Assumptions(asked, questions, answer.plan),
        new LoadCheck(answer.plan, asked),
        evidence,
        new Checks(others, answer.plan.costs));
  }

  List<Section> sections() {
    List<Block> question = new ArrayList<>(answer.question());
    question.add(
        Block.paragraph(
            "Asked on %s, with Beacon %s:".formatted(date, BuildInfo.read().version())));
    question.add(Block.code("sh", List.of(command)));
    List<Section> sections = new ArrayList<>();
    sections.add(answer.answer());
    sections.add(new Section("Question", question));
    sections.add(assumptions.section());
    sections.add(loadCheck.section());
    sections.add(answer.ceilings());
    sections.addAll(new SettingsText(answer.plan).sections());
    sections.add(evidence.section(answer.plan));
    sections.addAll(checks.sections());
    return sections;
  }
}
