package org.beaconrelay.app.documents;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.tree.YieldTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// A backward data-flow analysis that finds the texts of warnings and errors in source code. It
/// begins at each call that logs, and follows the argument through variables, parameters, results,
/// collections, overriding methods and callbacks to string literals. It stops at exceptions.
///
/// A node of its graph is an expression, a variable, or a method, which stands for its result.
final class TextFlow {
  /// A string literal or another expression, with the name of its file without `.java`.
  record Text(String value, String file, long line) {
    @Override
    public String toString() {
      return "%n%s.java:%d: %s".formatted(file, line, value);
    }
  }

  private record Callback(Tree call, Tree function, List<? extends Tree> arguments) {}

  private static final Pattern LOGS = Pattern.compile("warn|complain|warning|severe");
  private static final Pattern LEVEL = Pattern.compile("(.*\\.)?(WARNING|ERROR|SEVERE)");
  private static final Pattern STORES = Pattern.compile("add.*|put.*|offer|set|append|complete");
  private static final Pattern TEXT_TYPE = Pattern.compile("\\bString(Builder|Joiner)?\\b");
  private static final Pattern TWO_WORDS = Pattern.compile("(?s)(?<![%\\w])\\pL{2,}.* .*\\pL{2,}");

  private final JavacTask task;
  private final Trees trees;
  private final Set<Element> scanned = new HashSet<>();
  private final Map<Tree, TreePath> paths = new HashMap<>();
  private final Map<Object, Set<Object>> sources = new HashMap<>();
  private final Map<Object, Text> literals = new LinkedHashMap<>();
  private final List<Callback> callbacks = new ArrayList<>();
  private final Set<Tree> logged = new LinkedHashSet<>();
  private final Set<Tree> thrown = new LinkedHashSet<>();

  /// The calls of static methods that build a text, with their methods.
  private final Map<Object, Element> builders = new HashMap<>();

  /// @param files all other classes come from the class path, and count as libraries
  TextFlow(List<Path> files) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> notes = new DiagnosticCollector<>();
    try (StandardJavaFileManager manager =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var input = manager.getJavaFileObjectsFromPaths(files);
      List<String> options = List.of("-proc:none", "-cp", System.getProperty("java.class.path"));
      task = (JavacTask) compiler.getTask(null, manager, notes, options, null, input);
      trees = Trees.instance(task);
      List<CompilationUnitTree> units = new ArrayList<>();
      task.parse().forEach(units::add);
      task.analyze();
      if (notes.getDiagnostics().stream().anyMatch(n -> n.getKind() == Diagnostic.Kind.ERROR)) {
        throw new AssertionError("the sources do not compile: " + notes.getDiagnostics());
      }
      for (CompilationUnitTree unit : units) {
        unit.getTypeDecls()
            .forEach(type -> scanned.add(trees.getElement(TreePath.getPath(unit, type))));
      }
      units.forEach(unit -> new Scanner().scan(new TreePath(unit), null));
      bindCallbacks();
    }
  }

  /// All string literals, logged or not.
  List<Text> literals() {
    return List.copyOf(literals.values());
  }

  /// The literals with at least two words that can be a part of a warning or an error.
  ///
  /// @param throwers the files whose exceptions are logged
  List<Text> logged(Collection<String> throwers) {
    Set<Tree> roots = new LinkedHashSet<>(logged);
    thrown.stream().filter(tree -> throwers.contains(text(tree, "").file())).forEach(roots::add);
    return origins(roots).stream().filter(this::isPhrase).map(literals::get).toList();
  }

  /// The expressions that can be a whole message, and whose words the analysis has not found.
  List<Text> deadEnds() {
    return reach(logged, node -> !hasOwnWords(node)).stream()
        .filter(node -> sourcesOf(node).isEmpty() && !hasOwnWords(node))
        .map(node -> node instanceof Element named ? trees.getTree(named) : node)
        .filter(node -> node instanceof Tree tree && paths.containsKey(tree) && !isEmpty(tree))
        .map(node -> text((Tree) node, node.toString()))
        .toList();
  }

  private static boolean isEmpty(Tree tree) {
    return tree.toString().matches("null|\"\\W*\"|new \\w+<>\\(\\)|\\w+\\.(of|empty)\\(\\)");
  }

  /// Whether a node puts a phrase into each text that passes it.
  private boolean hasOwnWords(Object node) {
    Object part =
        switch (node) {
          case BinaryTree _ -> node;
          case MethodInvocationTree call
              when call.getMethodSelect() instanceof MemberSelectTree name
                  && name.getIdentifier().contentEquals("formatted") ->
              node;
          default -> builders.get(node);
        };
    return isPhrase(node)
        || (part != null && origins(Set.of(part)).stream().anyMatch(this::isPhrase));
  }

  private boolean isPhrase(Object node) {
    Text literal = literals.get(node);
    return literal != null && TWO_WORDS.matcher(literal.value()).find();
  }

  private Set<Object> sourcesOf(Object node) {
    return sources.getOrDefault(node, Set.of());
  }

  private Set<Object> origins(Set<?> nodes) {
    return reach(nodes, _ -> true);
  }

  private Set<Object> reach(Set<?> nodes, Predicate<Object> isPassed) {
    Set<Object> seen = new LinkedHashSet<>(nodes);
    for (Deque<Object> open = new ArrayDeque<>(nodes); !open.isEmpty(); ) {
      Object node = open.pop();
      if (isPassed.test(node)) {
        sourcesOf(node).stream().filter(seen::add).forEach(open::add);
      }
    }
    return seen;
  }

  // ---- the edges

  private void flow(@Nullable Object from, @Nullable Object to) {
    if (from != null && to != null && (!(from instanceof ExpressionTree tree) || isText(tree))) {
      sources.computeIfAbsent(to, _ -> new LinkedHashSet<>()).add(from);
    }
  }

  /// Whether an expression can be a text, hold one, or be a function that gets or returns one.
  private boolean isText(Tree tree) {
    TypeMirror type = trees.getTypeMirror(paths.get(tree));
    return tree instanceof ConditionalExpressionTree // these two have the type of their target
        || tree instanceof SwitchExpressionTree
        || (type != null
            && (TEXT_TYPE.matcher(type.toString()).find()
                || type.getKind() == TypeKind.TYPEVAR
                || isFunction(task.getTypes().asElement(type))));
  }

  private boolean isFunction(@Nullable Element type) {
    return type instanceof TypeElement named && task.getElements().isFunctionalInterface(named);
  }

  private void add(Tree tree) {
    switch (tree) {
      case LiteralTree literal when literal.getValue() instanceof String value -> {
        literals.put(tree, text(tree, value));
        if (value.matches(".*beacon: (warning|error): .+")) { // a line that bypasses the log
          logged.add(tree);
        }
      }
      case IdentifierTree _, MemberSelectTree _ -> flow(element(tree), tree);
      case ParenthesizedTree group -> flow(group.getExpression(), tree);
      case BinaryTree sum -> {
        flow(sum.getLeftOperand(), tree);
        flow(sum.getRightOperand(), tree);
      }
      case ConditionalExpressionTree choice -> {
        flow(choice.getTrueExpression(), tree);
        flow(choice.getFalseExpression(), tree);
      }
      case SwitchExpressionTree choice -> choice.getCases().forEach(c -> flow(c.getBody(), tree));
      case YieldTree result -> flow(result.getValue(), target(tree));
      case ReturnTree result -> flow(result.getExpression(), target(tree));
      case VariableTree variable -> flow(variable.getInitializer(), element(tree));
      case AssignmentTree set -> flow(set.getExpression(), element(set.getVariable()));
      case CompoundAssignmentTree set -> flow(set.getExpression(), element(set.getVariable()));
      case EnhancedForLoopTree loop -> flow(loop.getExpression(), element(loop.getVariable()));
      case MethodTree _ -> declare((ExecutableElement) element(tree));
      case NewClassTree call -> call(tree, tree, call.getArguments());
      case MethodInvocationTree call -> call(tree, call.getMethodSelect(), call.getArguments());
      default -> {}
    }
  }

  /// The node that gets the value of a `return` or `yield`.
  private Object target(Tree statement) {
    for (Tree outer : paths.get(statement)) {
      if (outer instanceof SwitchExpressionTree) {
        return outer;
      } else if (outer instanceof LambdaExpressionTree lambda) {
        return lambda.getBody();
      } else if (outer instanceof MethodTree) {
        return element(outer);
      }
    }
    throw new AssertionError(statement);
  }

  private void declare(ExecutableElement method) {
    Element owner = method.getEnclosingElement();
    override(method, owner.asType());
    if (task.getElements().isCanonicalConstructor(method)) { // fills fields and accessors
      for (VariableElement parameter : method.getParameters()) {
        owner.getEnclosedElements().stream()
            .filter(member -> member.getSimpleName().equals(parameter.getSimpleName()))
            .forEach(member -> flow(parameter, member));
      }
    }
  }

  private void override(ExecutableElement method, TypeMirror type) {
    TypeElement owner = (TypeElement) method.getEnclosingElement();
    for (TypeMirror parent : task.getTypes().directSupertypes(type)) {
      Element named = task.getTypes().asElement(parent);
      if (isScanned(named)) {
        for (ExecutableElement above : ElementFilter.methodsIn(named.getEnclosedElements())) {
          if (task.getElements().overrides(method, above, owner)) {
            pass(above.getParameters(), method.getParameters());
            flow(method, above);
          }
        }
        override(method, parent);
      }
    }
  }

  private void call(Tree call, Tree name, List<? extends Tree> arguments) {
    ExecutableElement method = (ExecutableElement) element(name);
    Element owner = method.getEnclosingElement();
    Tree receiver =
        switch (name) {
          case MemberSelectTree select -> select.getExpression();
          case MemberReferenceTree reference -> reference.getQualifierExpression();
          default -> null;
        };
    if (LOGS.matcher(method.getSimpleName()).matches()) {
      arguments.stream().filter(this::isText).forEach(logged::add);
    }
    if (arguments.size() > 1 && LEVEL.matcher(arguments.getFirst().toString()).matches()) {
      logged.add(arguments.get(1));
    }
    if (receiver != null
        && isFunction(owner)
        && method.getModifiers().contains(Modifier.ABSTRACT)) {
      callbacks.add(new Callback(call, receiver, arguments));
      if (!isScanned(owner)) {
        return;
      }
    }
    if (isSubtype(owner, Throwable.class)) {
      if (!isSubtype(owner, RuntimeException.class)) { // a defect has a stack trace instead
        thrown.addAll(arguments);
      }
    } else if (!isScanned(owner)) {
      callLibrary(call, method.getSimpleName().toString(), receiver, arguments);
    } else if (isBuilder(method)) {
      builders.put(call, method);
      arguments.forEach(argument -> flow(argument, call)); // of this call, and not of all
      flow(method, call);
    } else {
      pass(arguments, method.getParameters());
      flow(method, call);
    }
  }

  private boolean isSubtype(Element type, Class<?> parent) {
    TypeMirror above = task.getElements().getTypeElement(parent.getName()).asType();
    return task.getTypes().isSubtype(type.asType(), above);
  }

  private boolean isBuilder(ExecutableElement method) {
    return method.getModifiers().contains(Modifier.STATIC)
        && method.getReturnType().toString().endsWith("String")
        && method.getParameters().stream()
            .noneMatch(each -> isFunction(task.getTypes().asElement(each.asType())));
  }

  /// The result of a library can contain all that it gets. Its callbacks get the receiver's texts.
  private void callLibrary(
      Tree call, String name, @Nullable Tree receiver, List<? extends Tree> arguments) {
    if (receiver != null && !(element(receiver) instanceof TypeElement)) {
      flow(receiver, call);
    }
    for (Tree argument : arguments) {
      if (isFunction(task.getTypes().asElement(trees.getTypeMirror(paths.get(argument))))) {
        callbacks.add(
            new Callback(call, argument, receiver == null ? List.of() : List.of(receiver)));
      } else {
        flow(argument, call);
      }
      if (receiver != null && STORES.matcher(name).matches()) {
        flow(argument, element(receiver));
      }
    }
  }

  private void pass(List<?> arguments, List<? extends Element> parameters) {
    for (int i = 0; i < arguments.size() && !parameters.isEmpty(); i++) {
      flow(arguments.get(i), parameters.get(Math.min(i, parameters.size() - 1)));
    }
  }

  /// Lets each callback call the lambdas and methods that it can be, until no further one is found.
  private void bindCallbacks() {
    Set<List<Object>> bound = new HashSet<>();
    for (int before = -1; before < bound.size(); ) {
      before = bound.size();
      for (Callback callback : List.copyOf(callbacks)) {
        for (Object target : origins(Set.of(callback.function()))) {
          if (target instanceof LambdaExpressionTree lambda
              && bound.add(List.of(callback, target))) {
            pass(callback.arguments(), lambda.getParameters().stream().map(this::element).toList());
            flow(lambda.getBody(), callback.call());
          } else if (target instanceof MemberReferenceTree method
              && bound.add(List.of(callback, target))) {
            call(callback.call(), method, callback.arguments());
          }
        }
      }
    }
  }

  private boolean isScanned(@Nullable Element type) {
    return type != null && (scanned.contains(type) || isScanned(type.getEnclosingElement()));
  }

  private Element element(Tree tree) {
    return trees.getElement(paths.get(tree));
  }

  private Text text(Tree tree, String value) {
    CompilationUnitTree unit = paths.get(tree).getCompilationUnit();
    long position = trees.getSourcePositions().getStartPosition(unit, tree);
    String file = unit.getSourceFile().getName().replaceAll(".*/|\\.java$", "");
    return new Text(value, file, unit.getLineMap().getLineNumber(position));
  }

  private final class Scanner extends TreePathScanner<Void, Void> {
    @Override
    public Void scan(Tree tree, Void unused) {
      if (tree != null) {
        paths.put(tree, new TreePath(getCurrentPath(), tree));
        super.scan(tree, null);
        add(tree);
      }
      return null;
    }
  }
}
