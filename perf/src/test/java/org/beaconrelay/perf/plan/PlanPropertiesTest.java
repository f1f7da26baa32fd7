package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.perf.plan.CapacityPlan.Question;
import org.beaconrelay.perf.results.Page;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.server.DescriptorPlan;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Random questions, from a handful of pods on tiny nodes to far more than one group carries.
@ExtendWith(Seeded.class)
@Tag("long")
final class PlanPropertiesTest {
  private static final int CASES = Seeded.cases(300);
  private static final int REPORTS = Seeded.cases(80);

  private final Evidence evidence;
  private final Costs costs;

  PlanPropertiesTest() throws IOException {
    evidence = new Evidence(List.of(), Source.published());
    costs = evidence.costs();
  }

  /// Evenly on a logarithmic scale.
  private static double between(RandomGenerator random, double min, double max) {
    return min * Math.pow(max / min, random.nextDouble());
  }

  private static double sometimes(RandomGenerator random, double max) {
    return random.nextInt(5) == 0 ? between(random, 1, max) : 0;
  }

  private static Nodes nodes(RandomGenerator random, OptionSet all, List<Option<?>> limits) {
    Map<Option<?>, String> config = new HashMap<>();
    for (Option<?> limit : limits) {
      if (random.nextInt(10) == 0) {
        config.put(limit, String.valueOf((int) between(random, 1_024, 100_000)));
      }
    }
    OptionReader in = OptionReader.load(all, config, Map.of());
    limits.forEach(in::find);
    assertThat(in.problems().lines()).isEmpty();
    OptionValues values = in.values();
    return new Nodes(
        between(random, 0.5, 64),
        (long) between(random, 512, 65_536) << 20,
        between(random, 0.1, 100),
        config.containsKey(RelayOptions.MAX_LINKS) || random.nextBoolean()
            ? OptionalLong.empty()
            : OptionalLong.of((long) between(random, 2_048, 1_000_000)),
        28_232,
        values);
  }

  private static Fleet fleet(RandomGenerator random) {
    int clusters = (int) between(random, 1, 500);
    double pods = Math.floor(between(random, 1, 2_000));
    boolean isShared = random.nextBoolean();
    return new Fleet(
        clusters,
        pods,
        isShared ? clusters : clusters * pods,
        isShared ? pods : 1,
        (int) between(random, 1, 50),
        Math.floor(between(random, 0.5, 20)),
        between(random, 1, 100_000),
        between(random, 100, 100_000),
        random.nextBoolean());
  }

  private static Question question(RandomGenerator random) {
    Demand given =
        new Demand(
            Map.of(
                Work.PAIRINGS, sometimes(random, 2_000),
                Work.MESSAGES, sometimes(random, 500_000),
                Work.BULK, sometimes(random, 50)),
            1 + sometimes(random, 500_000),
            sometimes(random, 1_000));
    Workload workload =
        new Workload(
            given,
            random.nextInt(5) == 0 ? Fleet.NONE : fleet(random),
            List.of(OptionalDouble.empty(), OptionalDouble.of(0), OptionalDouble.of(0.3))
                .get(random.nextInt(3)),
            (int) between(random, 1, 100),
            between(random, 0.001, 0.3),
            between(random, 5, 60));
    return new Question(
        workload,
        nodes(
            random,
            RelayOptions.ALL,
            List.of(
                RelayOptions.MAX_LINKS,
                RelayOptions.MAX_LINKS_PER_ADDRESS,
                RelayOptions.MAX_PENDING_PER_ADDRESS,
                RelayOptions.MAX_WAITING_PER_HASH,
                RelayOptions.ANNOUNCE_RATE_PER_ADDRESS)),
        nodes(
            random,
            BridgeOptions.ALL,
            List.of(
                BridgeOptions.MAX_TUNNELS,
                BridgeOptions.MAX_TUNNELS_PER_BROKER,
                BridgeOptions.MAX_CONNECTIONS)),
        random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of(random.nextInt(1, 11)),
        random.nextInt(60) / 100.0,
        Stream.of(Sizing.Choice.values())
            .filter(_ -> random.nextBoolean())
            .collect(Collectors.toSet()));
  }

  private CapacityPlan plan(Question question, double factor, OptionalInt replicas) {
    Workload load = question.workload().times(factor);
    return CapacityPlan.of(
        new Question(
            load,
            question.relays(),
            question.bridges(),
            replicas,
            question.headroom(),
            question.open()),
        costs);
  }

  private Sizing sizing(Question question) {
    return new Sizing(question, costs);
  }

  private List<Section> sections(Question question) {
    PlanText text = new PlanText(sizing(question), evidence);
    List<Section> sections = new ArrayList<>(List.of(text.answer(), text.ceilings()));
    sections.addAll(new SettingsText(text.plan).sections());
    return sections;
  }

  /// The same question with other requests, and with more load in the terms of a relay.
  private static Question restated(Question question, double requests, double bytes, Demand more) {
    Workload load = question.workload();
    Fleet fleet = load.fleet();
    return question.withLoad(
        new Workload(
            load.given().plus(more),
            new Fleet(
                fleet.clusters(),
                fleet.pods(),
                fleet.invitations(),
                fleet.podsOfInvitation(),
                fleet.bridges(),
                fleet.connections(),
                requests,
                bytes,
                fleet.reusesPorts()),
            load.crossingShare(),
            load.pool(),
            load.roundTripS(),
            load.recoveryS()));
  }

  @Test
  void bytesGetTheSameAnswerAsRequestsAndAsBulkData(Random random) {
    for (int i = 0; i < REPORTS; i++) {
      Question asRequests = question(random);
      Fleet fleet = asRequests.workload().fleet();
      Demand bulk = new Demand(Map.of(Work.BULK, fleet.gbitPerSecond()));
      Question asBulk = restated(asRequests, fleet.requestsPerSecond(), 0, bulk);

      assertThat(sections(asBulk).getFirst()).isEqualTo(sections(asRequests).getFirst());
    }
  }

  /// Only requests say how many connections they need, and let brokers ask for the bridges.
  @Test
  void theMessagesOfRequestsCostAsMuchAsOthers(Random random) {
    for (int i = 0; i < CASES; i++) {
      Question asRequests = question(random);
      Fleet fleet = asRequests.workload().fleet();
      Demand traffic =
          new Demand(
              Map.of(
                  Work.BULK, fleet.gbitPerSecond(), Work.MESSAGES, 6 * fleet.requestsPerSecond()));
      CapacityPlan plan = CapacityPlan.of(asRequests, costs);
      CapacityPlan other = plan.withSameReplicas(restated(asRequests, 0, 0, traffic));

      for (String name :
          List.of(BridgeNeeds.CORES, BridgeNeeds.NETWORK, RelayNeeds.NETWORK, "broker: network")) {
        assertThat(needed(other, name)).as(name).isCloseTo(needed(plan, name), within(1e-9));
      }
    }
  }

  private static double needed(CapacityPlan plan, String name) {
    return plan.usages(1).stream()
        .filter(usage -> usage.name().equals(name))
        .mapToDouble(Usage::needed)
        .sum();
  }

  @Test
  void eachBarEqualsItsRow(Random random) {
    Pattern inText =
        Pattern.compile(
            "(?m)^ {4}(\\S.*?) +\\[(=*#*)[. ]*] +(?:over )?(\\d+) %  (([\\d,.]+) of ([\\d,.]+).*)");
    for (int i = 0; i < REPORTS; i++) {
      List<Section> sections = sections(question(random));
      String report = sections.toString();
      String page = Page.of("", sections);
      List<MatchResult> bars = inText.matcher(report).results().toList();

      assertThat(bars).isNotEmpty().hasSize(page.split("class=\"bar\"", -1).length - 1);
      String lowest = find(page, "<tr><td>([^<]*)</td><td>[^<]*</td><td>(?:yes|no)<");
      assertThat(bars).as(report).anyMatch(bar -> bar.group(1).equals(lowest));
      for (MatchResult bar : bars) {
        String name = Pattern.quote(bar.group(1));
        String figures = Pattern.quote(bar.group(4));
        String enough =
            find(
                page, "<td>%s</td><td>[^<]*</td><td>(yes|no)</td><td>%s<".formatted(name, figures));
        String width =
            find(
                page,
                ">%s<.*\"%s\" style=\"width: ([\\d.]+).*</b> %s<"
                    .formatted(name, enough.equals("yes") ? "enough" : "short", figures));
        double percent = Math.min(999, 100 * decimal(bar.group(5)) / decimal(bar.group(6)));

        // Each figure is rounded. A count, which has no unit, is rounded up to a whole number.
        boolean isCount = bar.group(4).endsWith(" of " + bar.group(6));
        double least = percent - (isCount ? 100 / decimal(bar.group(6)) : 0);
        double rounding = 1.2 + percent / 100;
        assertThat(decimal(bar.group(3)))
            .as(report)
            .isBetween(least - rounding, percent + rounding);
        assertThat(decimal(width))
            .as(bar.group())
            .isBetween(Math.min(100, least) - 1.2, Math.min(100, percent) + 1.2);
        assertThat(4.0 * bar.group(2).length()).isCloseTo(decimal(width), within(4.1));
        if (bar.group(1).contains("--") && enough.equals("yes")) {
          assertThat(bar.group(1)).as("a setting").isEqualTo(lowest);
        }
      }
    }
  }

  /// A reader must not meet the ceiling 20 beside a need of 92 % without the reason.
  @Test
  void theFiguresOfEachRowGiveItsCeiling(Random random) {
    Pattern row =
        Pattern.compile(
            "\\| ([\\d,.]+) +\\| (?:yes|no) +\\| ([\\d,.]+) of ([\\d,.]+)[^|]*\\| ([\\d,.]*)");
    for (int i = 0; i < REPORTS; i++) {
      String report = sections(question(random)).toString();
      for (MatchResult found : row.matcher(report).results().toList()) {
        assertThat(found.group(4)).as("the growth in %s", found.group()).isNotEmpty();
        double factor = decimal(found.group(1));
        double needed = decimal(found.group(2));
        double available = decimal(found.group(3));
        double growth = decimal(found.group(4));
        double rounding = 1 + 0.011 * (needed + available + Math.max(1, factor) * growth);
        if (factor > 0) {
          assertThat(needed + (factor - 1) * growth)
              .as(found.group())
              .isCloseTo(available, within(rounding));
        }
      }
    }
  }

  private static String find(String text, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
    return found.group(1);
  }

  private static double decimal(String text) {
    return Double.parseDouble(text.replace(",", ""));
  }

  @Test
  void theLayoutThatIsOfferedGetsAYes(Random random) {
    Pattern offers =
        Pattern.compile("With(?: --bridges (\\d+))?( --crossing 0)?, the answer is yes");
    int offered = 0;
    for (int i = 0; i < REPORTS || (offered == 0 && i < 20 * REPORTS); i++) {
      Question question = question(random);
      Matcher offer = offers.matcher(sections(question).toString());
      if (offer.find()) {
        Workload load = question.workload();
        Set<Sizing.Choice> open = new HashSet<>(question.open());
        if (offer.group(1) != null) {
          load = load.withBridges(Integer.parseInt(offer.group(1)));
          open.remove(Sizing.Choice.BRIDGES);
        }
        if (offer.group(2) != null) {
          load = load.withCrossing(OptionalDouble.of(0));
          open.remove(Sizing.Choice.CROSSING);
        }
        assertThat(sizing(question.withLoad(load).withOpen(open)).plan().isEnough())
            .as("%s of %s", offer.group(), question)
            .isTrue();
        offered++;
      }
    }
    assertThat(offered).isPositive();
  }

  @Test
  void theAnswerIsYesOnlyIfEachRowIs(Random random) {
    List<Boolean> answers = new ArrayList<>();
    for (int i = 0; i < CASES; i++) {
      Question question = question(random);
      CapacityPlan plan = sizing(question).plan();
      List<Section> sections = sections(question);
      String report = sections.toString();
      boolean isYes = report.contains("Yes. Deploy") || report.contains("Not proven: ");

      assertThat(report.contains("| no  ")).as(report).isEqualTo(!isYes);
      assertThat(report.contains("No, not with")).as(report).isEqualTo(!isYes);
      assertThat(plan.isEnough()).as(report).isEqualTo(isYes);
      assertThat(report + Page.of("", sections)).doesNotContain("NaN", "Infinity");
      for (Ceiling ceiling : plan.ceilings()) {
        assertThat(ceiling.factor() >= question.wantedFactor())
            .as(report)
            .isEqualTo(ceiling.isEnough());
        assertThat(ceiling.usage().fits()).as(report).isEqualTo(ceiling.factor() >= 1);
      }
      answers.add(isYes);
    }
    assertThat(answers).contains(true, false);
  }

  @Test
  void moreLoadNeverNeedsLess(Random random) {
    for (int i = 0; i < CASES; i++) {
      Question question = question(random);
      double factor = between(random, 1.001, 5);
      CapacityPlan less = plan(question, 1, question.replicas());
      CapacityPlan more = plan(question, factor, question.replicas());
      int replicas = less.relays.replicas.deployed();

      assertThat(more.relays.replicas.deployed()).isGreaterThanOrEqualTo(replicas);

      CapacityPlan onSame = plan(question, factor, OptionalInt.of(replicas));
      assertThat(onSame.isEnough() && !less.isEnough())
          .as("yes only to more of %s", question)
          .isFalse();
      assertNoLess(onSame.relays.settings, less.relays.settings);
      assertNoLess(onSame.bridges.settings, less.bridges.settings);
      List<Usage> before = less.usages(1);
      List<Usage> after = less.usages(factor);
      for (int row = 0; row < before.size(); row++) {
        assertThat(after.get(row).share())
            .as(before.get(row).name())
            .isGreaterThanOrEqualTo(before.get(row).share() * (1 - 1e-12));
      }
    }
  }

  private static void assertNoLess(Settings more, Settings less) {
    assertThat(more.memoryBytes).isGreaterThanOrEqualTo(less.memoryBytes);
    assertThat(more.openFiles).isGreaterThanOrEqualTo(less.openFiles);
    Map<String, String> lines = less.lines();
    lines.remove(EndpointOptions.BUFFER_MEMORY.key()); // it gets what the links leave
    lines.remove(RelayOptions.DELAY_BURSTS.key()); // no number
    lines.forEach(
        (key, value) ->
            assertThat(number(more.lines().getOrDefault(key, value)))
                .as(key)
                .isGreaterThanOrEqualTo(number(value)));
  }

  private static long number(String value) {
    return value.equals("off") ? Long.MAX_VALUE : Long.parseLong(value.replace("/s", ""));
  }

  @Test
  void theProductAcceptsEachSetting(Random random) {
    for (int i = 0; i < CASES; i++) {
      CapacityPlan plan = sizing(question(random)).plan();
      OptionValues relay = read(RelayOptions.ALL, plan.relays.settings, RelayNeeds.OPTIONS);
      read(BridgeOptions.ALL, plan.bridges.settings, BridgeNeeds.OPTIONS);
      int eventLoops = (int) Math.ceil(plan.relays.cores());
      assertThat(relay.get(RelayOptions.MAX_LINKS, 0))
          .isLessThanOrEqualTo(
              DescriptorPlan.of((int) plan.relays.settings.openFiles, eventLoops).maxLinks());
    }
  }

  private static OptionValues read(OptionSet all, Settings settings, List<Option<?>> options) {
    Map<String, String> lines = settings.linesWith(options);
    Map<Option<?>, String> flags = new HashMap<>();
    options.stream()
        .filter(each -> lines.containsKey(each.key()))
        .forEach(each -> flags.put(each, lines.get(each.key())));
    OptionReader values = OptionReader.load(all, flags, Map.of());
    options.forEach(values::find);
    assertThat(options.stream().filter(values::isGiven)).hasSize(lines.size());
    assertThat(values.problems().lines()).isEmpty();
    return values.values();
  }

  @Test
  void settingsThatThePlanChoosesAreNeverTheReasonForANo(Random random) {
    for (int i = 0; i < CASES; i++) {
      Question question = question(random);
      CapacityPlan plan = sizing(question).plan();
      for (Usage usage : plan.usages(question.wantedFactor())) {
        if (!usage.fits() && usage.remedy().kind() == Usage.Remedy.Kind.CONFIGURATION) {
          String key = usage.name().replaceAll(".*--([a-z-]+).*", "$1");
          assertThat(
                  isGiven(question.relays(), RelayOptions.ALL, key)
                      || isGiven(question.bridges(), BridgeOptions.ALL, key))
              .as("%s in %s", usage, question)
              .isTrue();
        }
      }
    }
  }

  private static boolean isGiven(Nodes nodes, OptionSet all, String key) {
    return all.own().stream()
        .anyMatch(option -> option.key().equals(key) && nodes.config().isGiven(option));
  }
}
